/// Parses the command-line argument at the given index as a number.
pub fn argument(place: usize) -> usize {
    std::env::args().nth(place).unwrap().parse().unwrap()
}
