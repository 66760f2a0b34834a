TEST(SimpleToken, EndsWithItsPassword) {
  Member member(TokenKind::Simple);
  const std::string token = member.logIn("ann");
  member.changePassword("ann", "second");
  EXPECT_EQ(member.userOf(token), "invalid");
}

TEST(SimpleToken, EndsWhenAuthenticationIsDisabled) {
  Member member(TokenKind::Simple);
  const std::string token = member.logIn("ann");
  member.disableAndEnable();
  EXPECT_EQ(member.userOf(token), "invalid");
}

TEST(Jwt, KeepsTheAuthRevisionOfItsLogin) {
  Member member(TokenKind::Jwt);
  const std::string token = member.logIn("ann");
  member.changePassword("ann", "second");
  EXPECT_EQ(member.userOf(token), "ann at 4");
}
