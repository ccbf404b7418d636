using FedActors.Core.Vectors;

namespace FedActors.Actors.Tests.Kit;

/// <summary>
/// One site's real client in a run. The test acts as its trainer and decides when each task ends and with which update.
/// </summary>
internal sealed class TestClient : IClientPort, ITrainingService
{
    private const int Examples = 10;
    private static readonly Incarnation First = new(1);

    private readonly TestRun _run;
    private readonly TestProbe _trainer;
    private int _sendFailures;

    public TestClient(TestRun run, TestNode node, TestProbe trainer, ActorLimits limits)
    {
        (_run, Node, _trainer) = (run, node, trainer);
        var machine = new ClientMachine(node.Number, Examples, new ClientOptions { HeartbeatInterval = TimeSpan.Zero });
        Mailbox = node.Member.Tree.StartClient(run.Name, new ClientExecutor(machine, this, this, effect => Mailbox!.Publish(effect)), limits);
    }

    public TestNode Node { get; }

    public RunMailbox<ClientInput> Mailbox { get; }

    /// <summary>Whether the network delivers each update twice.</summary>
    public bool SendsTwice { get; set; }

    public bool IsFailing => Volatile.Read(ref _sendFailures) > 0;

    /// <summary>Waits for the next training task.</summary>
    public Training ExpectTask() => _trainer.ExpectMsg<Training>();

    /// <summary>Waits for the next training task and completes it with the given update.</summary>
    public void Train(float update) => ExpectTask().Finish(update);

    /// <summary>Disconnects the client permanently.</summary>
    public void Vanish() => _run.Aggregator.Tell(new RunInput.SessionLost(Node.Number, First));

    /// <summary>Makes the client's actor throw the given number of consecutive times.</summary>
    public void Fail(int times)
    {
        _sendFailures = times;
        Mailbox.Tell(new ClientInput.Connected());
    }

    void IClientPort.Send(AggregatorMessage message)
    {
        if (_sendFailures > 0)
        {
            _sendFailures--;
            throw new IOException("the socket is closed");
        }

        for (int copies = SendsTwice && message is AggregatorMessage.UpdateReady ? 2 : 1; copies > 0; copies--)
        {
            _run.Aggregator.Tell(new RunInput.FromClient(Node.Number, First, message));
        }
    }

    void IClientPort.Fetch(TaskKey key, Sha256Digest model, IInbox<ClientInput> replyTo) =>
        replyTo.Tell(new ClientInput.Fetched(key, model, _run.Models.Find(model)!));

    void IClientPort.Upload(TaskKey key, LocalUpdate.Ready update, IInbox<ClientInput> replyTo)
    {
        _run.Updates.Put(Node.Number, update.Note.Body, update.Values);
        replyTo.Tell(new ClientInput.Uploaded(key));
    }

    void ITrainingService.Start(TaskKey key, TrainingTask task, ModelVector model, IInbox<ClientInput> replyTo) =>
        _trainer.Ref.Tell(new Training(key, model.Values[0], replyTo));

    // Nothing to cancel: transfers are synchronous, and the test decides when training ends.
    void IClientPort.Cancel(TaskKey key) { }

    void ITrainingService.Finish(TaskKey key) { }

    void ITrainingService.Settle(ClientId client, RoundNumber round) { }

    void ITrainingService.Cancel(TaskKey key) { }

    /// <summary>A training task in progress.</summary>
    /// <param name="Model">The global model's only parameter.</param>
    internal sealed record Training(TaskKey Key, float Model, IInbox<ClientInput> ReplyTo)
    {
        public (int Round, float Model) Task => (Key.Round.Value, Model);

        public void Finish(float update)
        {
            float[] values = [update];
            var note = new UpdateNote(Sha256Digest.Of(values), Examples, Steps: 1, TrainLoss: 1, GlobalLoss: null, GlobalAccuracy: null);
            ReplyTo.Tell(new ClientInput.Trained(Key, new LocalUpdate.Ready(values, note)));
        }
    }
}
