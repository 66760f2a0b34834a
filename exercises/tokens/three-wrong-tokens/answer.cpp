TEST(Tokens, NameTheirUser) {
  for (const TokenKind kind : {TokenKind::Simple, TokenKind::Jwt}) {
    Member member(kind);
    EXPECT_EQ(member.userOf(member.logIn("ann")), "ann at 4");
  }
}
// Your turn.
