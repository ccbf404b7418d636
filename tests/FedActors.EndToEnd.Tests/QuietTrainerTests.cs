using FedActors.Configuration.Options;
using FedActors.Core.Clients;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Daemon.Logging;
using FedActors.Sites.Exit;

namespace FedActors.EndToEnd.Tests;

/// <summary>Tests a site whose policy does not disclose losses.</summary>
public sealed class QuietTrainerTests
{
    [Fact]
    public void Why_a_training_failed_stands_in_the_nodes_log_and_leaves_no_site_that_tells_no_losses()
    {
        using var said = new StringWriter();
        TrainingOutcome outcome;
        using (var log = new HostLog(new LogOptions(), said, TimeProvider.System))
        {
            outcome = new QuietTrainer(new Diverging(), log, tellsReasons: false).Train(new TrainingTask(1, new RoundNumber(3), new ClientId(2), new LocalTraining()), [], [], TestContext.Current.CancellationToken);
        }

        Assert.Equal("Training of client-2 in round 3 failed; the node's own log has the reason.", Assert.IsType<TrainingOutcome.Failed>(outcome).Reason);
        Assert.Contains("the loss is nan", $"{said}", StringComparison.Ordinal);
    }

    private sealed class Diverging : ITrainer
    {
        public long Examples => 1;

        public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation) => new TrainingOutcome.Failed("the loss is nan");
    }
}
