"""Material for teaching a course with this book: syllabi, timings, exams and the incident lab."""
