using FedActors.Cli.Joining;

namespace FedActors.Cli.Tests;

/// <summary>Tests the question that <c>join</c> asks a new site.</summary>
public sealed class ConsentQuestionTests
{
    [Theory]
    [InlineData(null, "yes\n", true)]
    [InlineData(null, " YES \n", true)]
    [InlineData(null, "y\n", true)]
    [InlineData(null, "yeah\n", false)]
    [InlineData(null, "no\nyes\n", false)]
    [InlineData(null, "\n", false)]
    [InlineData(null, "", null)]
    [InlineData(null, null, null)]
    [InlineData(true, null, true)]
    [InlineData(false, "yes\n", false)]
    public void Only_a_typed_yes_or_the_flag_consents(bool? flag, string? typed, bool? consents)
    {
        using var output = new StringWriter();
        using StringReader? terminal = typed is null ? null : new(typed);

        Assert.Equal(consents, ConsentQuestion.Ask(flag, "west", terminal, output));
        Assert.Contains("reveals the site's totals", $"{output}");
        Assert.Contains("site consent --kit west", $"{output}");
    }
}
