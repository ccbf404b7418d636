using FedActors.Analyses.Primitive;
using FedActors.Configuration;
using FedActors.Configuration.Reading;
using FedActors.Runs.Jobs;

namespace FedActors.Cli.Tests;

/// <summary>Tests the question that <c>join</c> asks a new site.</summary>
public sealed class ConsentQuestionTests
{
    [Theory]
    [InlineData("yes\n", true)]
    [InlineData(" YES \n", true)]
    [InlineData("y\n", false)]
    [InlineData("no\nyes\n", false)]
    [InlineData("\n", false)]
    [InlineData("", false)]
    [InlineData(null, false)]
    public void Only_a_typed_yes_consents_and_the_other_permissions_stay(string? typed, bool consents)
    {
        using var directory = new WorkDirectory();
        using var output = new StringWriter();
        using StringReader? terminal = typed is null ? null : new(typed);
        string file = directory["node.conf"];
        File.WriteAllText(file, "node { seeds = [\"https://localhost:1\"], policy.permissions = [expressions] }");

        ConsentNotice.Ask(file, terminal, output);

        SitePermissions granted = NodeReader.Read(ConfigurationLoader.Load(file, [])).Rules.Permissions;
        Assert.Equal(consents, granted.HasFlag(SitePermissions.OwnSums));
        Assert.True(granted.HasFlag(SitePermissions.Expressions));
        Assert.Contains("own sums as if they were unmasked", $"{output}");
    }
}
