using System.Diagnostics;
using FedActors.Core.Compression;
using FedActors.Core.Identity;

namespace FedActors.Core.Tests.Compression;

public sealed class FrozenCodesTests
{
    // The SHA-256 of each file and of its decoded values. A change breaks compatibility between releases.
    private static readonly string[] Frozen =
    [
        "802b280d3d9d9e02 963770f2ebce71b5",
        "a0f8199e9f85f1bd a2d778b90e54ceee",
        "26839774f98efba0 494fa43051a0b0d7",
        "f65113d6c83fbf28 484c72ca32ab74bb",
        "f2a626bb30159297 732ff6a8bb5b9e96",
        "894d4d7bc538bcd4 f4dd2f2bf1d34623",
        "8703ea76be4a926a 7bf2524dc7d66d01",
        "9e589cdfcbb586f8 8acfb8293434b3c1",
        "5197bcc04a948a43 0122b9e4dcfef896",
        "1f31b8b608f1848c 6a611cb6c569d3c1",
        "7b5888dbfa65f9f8 1d529de08728afc9",
        "aa4c071b0a15999c de5407599269728a",
        "7241c557c093d7d0 c6d37cb7622a4cdd",
        "e9ef6f3531bc3cc3 b34ce288df8baab1",
        "126c8f4ec152af72 809b7e3f552cf2d7",
    ];

    [Fact]
    public void Files_and_what_is_read_from_them_never_change()
    {
        float[] update = Vectors.Update(5003);
        string[] found = [.. Vectors.Codings.Select(coding =>
        {
            CodedUpdate coded = UpdateEncoder.Encode(new CodePlan(coding, new UpdateParts(1, 5000, 3)), update, 0x0123456789ABCDEF);
            return $"{Sha256Digest.Of(Vectors.File(coded)).ToString()[..16]} {Sha256Digest.Of(Vectors.Read(coded)).ToString()[..16]}";
        })];

        Assert.True(Frozen.SequenceEqual(found), string.Join("\n", found));
    }

    [Theory]
    [InlineData("DOTNET_EnableAVX2")]
    [InlineData("DOTNET_EnableHWIntrinsic")]
    public async Task Processors_with_shorter_vectors_or_none_find_the_same(string without)
    {
        var start = new ProcessStartInfo(Environment.ProcessPath!) { RedirectStandardOutput = true };
        foreach (string argument in (string[])[typeof(FrozenCodesTests).Assembly.Location, "--filter-method", $"*.{nameof(Files_and_what_is_read_from_them_never_change)}"])
        {
            start.ArgumentList.Add(argument);
        }

        start.Environment[without] = "0";
        using Process process = Process.Start(start)!;
        string output = await process.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);

        Assert.True(process.ExitCode == 0, output);
        Assert.Contains("succeeded: 1", output, StringComparison.Ordinal);
    }
}
