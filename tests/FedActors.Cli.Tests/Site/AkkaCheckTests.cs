namespace FedActors.Cli.Tests.Site;

public sealed class AkkaCheckTests
{
    [Fact]
    public void The_check_passes_with_a_warning_and_the_line_for_each_setting_of_Akka_without_effect()
    {
        using var directory = new WorkDirectory();
        File.WriteAllText(Path.Combine(directory.Path, "node.conf"), """
            data { source = blobs, blobs { features = 2, classes = 2, examples = 40, test-examples = 10 } }
            node.seeds = ["https://localhost:1"]
            akka.loglevel = LOUD
            akka.actor.deployment."/ward".remote = "akka.tcp://other@localhost:1"
            """);

        CliOutcome outcome = CliProcess.Run(directory.Path, ["check", "node.conf"]);

        Assert.Equal(0, outcome.Code);
        Assert.Matches("node.conf:3.*akka.loglevel has no effect", outcome.Errors);
        Assert.Matches("node.conf:4.*remote has no effect", outcome.Errors);
    }
}
