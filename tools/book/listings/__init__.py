"""What the chapters offer to edit and run in the page. `book.wasm.listings` builds the packs."""
