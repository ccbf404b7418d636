using FedActors.Cli.Joining;
using FedActors.Core;
using FedActors.Core.Projects;
using FedActors.Sites.Records;

namespace FedActors.Cli.Tests.Site;

public sealed class ProjectConsentTests : IDisposable
{
    private static readonly Project Heart = new("heart", "Length of stay", [new("anna", "00")], new DateOnly(2099, 1, 1));

    private readonly SiteRecords _site =
        new(Directory.CreateTempSubdirectory("fedactors-consent-").FullName, [], () => throw new NotSupportedException());

    public void Dispose() => Directory.Delete(_site.State, recursive: true);

    [Theory]
    [InlineData("yes\n", "approved")]
    [InlineData("y\n", "approved")]
    [InlineData("\n", "pending")]
    [InlineData("no\n", "pending")]
    [InlineData("", "pending")]
    [InlineData(null, "pending")]
    public void The_steward_sees_the_summary_and_only_a_yes_approves(string? typed, string state)
    {
        using var output = new StringWriter();
        using StringReader? answers = typed is null ? null : new(typed);
        new ProjectConsent(_site, "kit", answers, output).Ask([Heart with { Name = "own-files", IsOptional = true }, Heart], []);

        Assert.Contains(Heart.Purpose, $"{output}", StringComparison.Ordinal);
        Assert.Equal(state, Assert.Single(_site.Requests()).State);
    }

    [Fact]
    public void An_approval_in_advance_does_not_apply_to_a_project_that_has_changed()
    {
        var consent = new ProjectConsent(_site, "kit", null, TextWriter.Null);

        Assert.Throws<UsageException>(() => consent.Ask([Heart with { Purpose = "Marketing" }], [$"{Heart.Digest()}"[..12]]));
        Assert.True(Assert.Single(_site.Requests()).IsPending);
    }
}
