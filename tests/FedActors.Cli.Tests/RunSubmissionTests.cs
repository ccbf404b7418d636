using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Runs.Jobs;
using FedActors.Runs.Messages;
using FedActors.Runs.Remote;

namespace FedActors.Cli.Tests;

public sealed class RunSubmissionTests
{
    [Theory]
    [InlineData("seed=1", 24.0)]
    [InlineData("run.wait-max=2h", 2.0)]
    [InlineData("run.wait-max=null", null)]
    public void A_started_run_has_a_bound_on_waiting_unless_it_states_otherwise(string setting, double? hours)
    {
        string[] stated = ["data.source=declared", "data.label=y", setting];
        FederationOptions ofOptions = TabularSettings.Reader.ReadAlone(RemoteRun.Parse(new RemoteRun(TabularSettings.Reader, stated).Complete("first", 3)));

        Assert.Equal(hours, ofOptions.Run.WaitMax?.TotalHours);
        Assert.Equal(hours, RunComposer.ReadFile(TabularSettings.Reader, RemoteRun.Parse(stated), MessageSink.None).Run.WaitMax?.TotalHours);
    }
}
