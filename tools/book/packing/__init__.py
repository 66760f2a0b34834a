"""The libraries, the programs and the book outside of a checkout: packed, and tried."""
