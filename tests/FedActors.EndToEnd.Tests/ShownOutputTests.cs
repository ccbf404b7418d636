using System.Diagnostics;
using Shared;
using Xunit.Sdk;

namespace FedActors.EndToEnd.Tests;

/// <summary>The comparison of a page with real output tolerates what varies between runs, and nothing else.</summary>
public sealed class ShownOutputTests
{
    [Theory]
    [InlineData("08:05:37 round 1  0.598 s", "23:59:01 round 1 1 min 12 s", true)]
    [InlineData("at https://localhost:7443 until 2026-12-30", "at https://localhost:40001 until 2031-01-02", true)]
    [InlineData("model 6123e0eef34c", "model 220934051112", true)]
    [InlineData("one two\n...\nthree ... six", "one\n  two\nthree four five six", true)]
    [InlineData("three ... six", "three four\nfive and six", false)]
    [InlineData("AUC 0.87", "AUC 0.878", false)]
    [InlineData("loss 0.123456789", "loss 0.123456788", false)]
    [InlineData("3 sites", "13 sites", false)]
    [InlineData("counted 3/3", "counted 2/3", false)]
    public void Only_times_ports_and_digests_may_differ(string shown, string printed, bool matches) =>
        Assert.Equal(matches, !new ShownOutput(shown).LinesMissingFrom(printed).Any());

    [Fact]
    public void Varying_figures_leave_words_and_names_checked() => Assert.Equal(
        ["about 3 rows", "seed-2"],
        new ShownOutput("about 1,204 people\nabout 3 rows\nseed-2", true).LinesMissingFrom("about -9.5 people at seed-1"));

    [Fact]
    public async Task An_output_must_come_from_the_block_that_it_follows()
    {
        const string Page = "```bash\necho one\n```\n```text\none\n```\n```bash\necho two\n```\n";
        string output = await Tutorial.RunAsync(Tutorial.Script(Page), new ProcessStartInfo());

        Tutorial.Check(Page + "```sh\nexample\n```\n```text\nnot run\n```\n", output);
        Assert.ThrowsAny<XunitException>(() => Tutorial.Check(Page + "```text\none\n```\n", output));
    }
}
