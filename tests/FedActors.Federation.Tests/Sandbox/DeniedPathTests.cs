using FedActors.Core.Clients;
using FedActors.Federation.Tasks;
using FedActors.Learning.Processes;

namespace FedActors.Federation.Tests.Sandbox;

/// <summary>Tests a run's script that opens a file which its site has not listed.</summary>
public sealed class DeniedPathTests
{
    private const string Setting = "trainer.sandbox.files";

    [Fact]
    public void A_script_that_is_denied_a_file_at_its_start_names_the_setting()
    {
        using var site = new ConfinedSite();

        TrainerException failure = site.FailureOf($"import fedactors\nopen('{site["unlisted.txt"]}')");

        Assert.Matches($"unlisted.txt.*{Setting}", failure.Message);
        Assert.Contains(Setting, failure.Kind.Describe());
    }

    [Fact]
    public void A_task_that_is_denied_a_file_tells_the_researcher_the_setting_and_only_the_site_the_path()
    {
        using var site = new ConfinedSite();
        FederatedTask task = site.Start(ConfinedSite.InFirstRound($"open('{site["unlisted.txt"]}')"));
        List<TrainerException> local = [];
        task.Processes!.Failing = local.Add;

        var failed = Assert.IsType<TrainingOutcome.Failed>(ConfinedSite.Train(task).Outcome);

        Assert.Contains(Setting, failed.Reason);
        Assert.DoesNotContain("unlisted", failed.Reason);
        Assert.Matches($"unlisted.txt.*{Setting}", Assert.Single(local).Message);
    }
}
