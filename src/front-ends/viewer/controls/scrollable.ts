/** The attributes with which the keyboard can scroll an element that has no control in it. */
export const scrollable = { tabIndex: 0 }
