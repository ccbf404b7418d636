using System.Runtime.Intrinsics;
using FedActors.Learning.Privacy;

namespace FedActors.Learning.Tests.Privacy;

/// <summary>Uses the test vectors of RFC 10032, appendix A.</summary>
public sealed unsafe class AegisStreamTests
{
    [Fact]
    public void An_update_is_that_of_the_rfc()
    {
        Vector128<byte>[] state =
        [
            Block("9b7e60b24cc873ea894ecc07911049a3"), Block("330be08f35300faa2ebf9a7b0d274658"), Block("7bbd5bd2b049f7b9b515cf26fbe7756c"),
            Block("c35a00f55ea86c3886ec5e928f87db18"), Block("9ebccafce87cab446396c4334592c91f"), Block("58d83e31f256371e60fc6bb257114601"),
            Block("1639b56ea322c88568a176585bc915de"), Block("640818ffb57dc0fbc2e72ae93457e39a"),
        ];
        AegisStream.Update(state, Block("033e6975b94816879e42917650955aa0"), Block("fcc1968a46b7e97861bd6e89af6aa55f"));
        Assert.Equal(
            [
                Block("596ab773e4433ca0127c73f60536769d"), Block("790394041a3d26ab697bde865014652d"), Block("38cf49e4b65248acd533041b64dd0611"),
                Block("16d8e58748f437bfff1797f780337cee"), Block("9689ecdf08228c74d7e3360cca53d0a5"), Block("a21746bb193a569e331e1aa985d0d729"),
                Block("09d714e6fcf9177a8ed1cde7e3d259a6"), Block("61279ba73167f0ab76f0a11bf203bdff"),
            ],
            state);
    }

    /// <summary>Encrypting a message of zeros yields the key stream.</summary>
    [Fact]
    public void The_stream_begins_as_the_rfc_says()
    {
        using var stream = new AegisStream(Convert.FromHexString("1001000000000000000000000000000010000200000000000000000000000000"));
        byte* found = stackalloc byte[AegisStream.StepBytes];
        stream.Fill(found, 1);
        Assert.Equal("C1C0E58BD913006FEBA00F4B3CC3594E", Convert.ToHexString(new ReadOnlySpan<byte>(found, 16)));
    }

    /// <summary>
    /// The register-based and general implementations give the same stream, whether it is generated in chunks or at once.
    /// </summary>
    [Fact]
    public void Pieces_of_the_stream_are_the_stream()
    {
        byte[] seed = [.. Enumerable.Range(0, AegisStream.SeedBytes).Select(i => (byte)(7 * i))];
        using AegisStream whole = new(seed), parts = new(seed);
        byte* one = stackalloc byte[10 * AegisStream.StepBytes], other = stackalloc byte[10 * AegisStream.StepBytes];
        whole.Fill(one, 10);
        parts.Fill(other, 3);
        parts.Fill(other + (3 * AegisStream.StepBytes), 7);
        Assert.Equal(new ReadOnlySpan<byte>(one, 320), new ReadOnlySpan<byte>(other, 320));
    }

    /// <summary>Checks round 1 of FIPS 197, appendix B, and compares this processor's implementation on many blocks.</summary>
    [Fact]
    public void A_round_is_the_same_with_and_without_an_instruction_for_it()
    {
        Assert.Equal(
            Block("a49c7ff2689f352b6b5bea43026a5049"),
            AesRound.WithoutInstruction(Block("193de3bea0f4e22b9ac68d2ae9f84808"), Block("a0fafe1788542cb123a339392a6c7605")));
        var secrets = new SeededBytes(1);
        var bytes = new byte[32];
        for (int i = 0; i < 1000; i++)
        {
            secrets.Fill(bytes);
            Vector128<byte> block = Vector128.Create(bytes, 0), key = Vector128.Create(bytes, 16);
            Assert.Equal(AesRound.Run(block, key), AesRound.WithoutInstruction(block, key));
        }
    }

    private static Vector128<byte> Block(string hex) => Vector128.Create(Convert.FromHexString(hex));
}
