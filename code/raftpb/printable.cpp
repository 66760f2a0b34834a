// Unicode's 149,000 characters have no simple rule, so this is a table: the lengths of
// the runs from U+0080 on that Go refuses and prints by turns. What follows them is
// refused.
//
// A number's digits have five bits each, the highest first; the last one is a character
// from ']' on. code/conformance/printable.go regenerates the table.
// Tested by raftpb/describe_test.cpp.
#include "raftpb/printable.hpp"

#include <string_view>

namespace raftpb {
namespace {

// Unicode 15.0.0
constexpr std::string_view kRuns =
    "1^i^Fg_cad^^^q^<j^1c_1o_`^1texacns^6]^1m_1x_3bk1x_1n_l^y_^^hb|f2g^5^^e___s^d^^`a_f__"
    "_ae^a_^b_v_`^ca__s^d^_^_^__^^ba__``^da^^dng`^f^`^s^d^_^b_g^`^`_^la_idd^`^e___s^d^_^b"
    "_f___`d`a_^b_og_^c``^a`_^^^_`_```iab``^a_^c^krbj^`^t^m_f^`^ad_^`_^_a_gds^`^t^g^b_f^`"
    "^ad_c_^a_g^`ij^`^1p^`^cam_w^`^o`u^f^^_d`^ac^^^ecg_`i1waz1b_^^^b^u^^^t_b^^^d^g_a1]2e^"
    "1aa1d^1a^l^j1b6c^^b^_;v^a_d^^^a_1f^a_1^^a_d^^^a_l^1v^a_2`_1]`wc2s_c_D]^y`2vdsfufqij^"
    "`^_i2{_gcgck^hc2vd1hb2cg|^iaia^`1g_bh1iawch`1{_2^^z_hcgck_|1n2j`1l^3qe1y`l`1yd1h_he1"
    "hb@s_c_1c_c_e^^^^^^^|_1r^l^k_c^p_`^fnue1ln__x^j`1^l1^l4iaDtvhr1Hq_1]^:zb1j^^b^_1ud_k"
    "ufd^d^d^d^d^d^d^d^3{1_w^2vi6swib1|^2s_3db1h^2{^2qi1l^LCj`1tf:yq5ue6hb_^^^bu1x`gc1ue2"
    "ceic3qh{`2k^ha1^^1tfk_g_3duygc_c_cfd^d^1ya3{_gc:Maita1n88a;k_3g1cdibbw^b^^^_^_^3zm=z"
    "_1sd^1]1gc1p^p^aab^4da5{`c_c_c_``d^dj__i^w^p^_^l_k1_3xb`a1j`2u^j`^1l1k4_z`1nlya1af{b"
    "1hb{^1bak1g4{_gc1aa1aa1ee1qhi^l^d^_^h^l^d^_2`9tfsgeuc^1g^f2bc_^^1i^_`^_t^2eef1mp^_b1"
    "^`xb^2]1uaq_1o^_be^`^z_`agdfd2]1]1daif1s`z_xbwdaid2m2f1t1pj1pd1keg9c|^1g^`__2h1he1gs"
    "w1cyqtf2ka1af1{^bjvdgc1r^oe1df3]^qho^1l1{d^^^a^l^hc1xbgca^e___s^d^_^b^g___`_^c^bd_d`"
    "b4h2y^b{2eeg5c1s_1c1_2bhgcjp1wcg1sx_lat5v1y3a2pie_^_e^_^{^__ifg2ce_1k_hx2ee2pj2fdg7s"
    "f^1j^kgz`1]_s^k2fd^_^1i`^^_^fegcc^_^1b^_^cdg9svdn^1f`y2s^l1ojLx3c3l^bh6a2Bi3`j11mms3"
    "MgBd8=vAvd|^ga2n^gc{_cg2cgg^d^rbpEm2x3b2ha1vdn2]bh_k5Oue16s1gf8Gda^d^_^9`l^z`_^kae<i"
    "28a3hbj`fdg_a4C]1k_tf3q1y7sg1d_2ge3mr2c3wqiqi2tfv4d2r^2d^__^___a^i^^^d^2^^a_e^d^y^a^"
    "b^^`d^:q_9a_E{lb^l12m|cc6rd^n_d^_^bb1{1^^3m1j`k_ga_:]|n1wb^>m1gGcd^a^_^l^6b_m1f2iaga"
    "_Hn2a2i1z6_a^x^_^^_^^g^a^^^^c^a^^^^^^`^_^^_^^^^^^^^^^_^^_a^d^a^a^^^g^nb`^b^n1q_8k1ia"
    "3ail_l^l^1bg5k1uzj1iafd_kc4wNuan`j`3ta2|cia^lia1uegc1ee{__2k:qik_j`fd1k^dekafdfd4p^1"
    "t1bg10c19G]1]41wc6{_5D_k79n30|@{1?_4Jhb43]EG:m7m";

}  // namespace

bool isPrint(std::uint32_t character) {
  std::uint32_t next = 0x80;  // where the next run begins
  std::uint32_t length = 0;
  bool prints = false;
  for (const char digit : kRuns) {
    const bool last = digit >= ']';
    length = length * 32 + static_cast<std::uint32_t>(digit - (last ? ']' : '0'));
    if (!last) continue;
    next += length;
    if (character < next) return prints;
    prints = !prints;
    length = 0;
  }
  return false;
}

}  // namespace raftpb
