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
    private AggregatorMessage? _lastSent;

    public TestClient(TestRun run, string name, ClientId number, ActorTree tree, TestProbe trainer, ActorLimits limits)
    {
        (_run, Name, Number, _trainer) = (run, name, number, trainer);
        var machine = new ClientMachine(number, Examples, new ClientOptions { HeartbeatInterval = TimeSpan.Zero });
        Inbox = tree.StartClient(run.Name, new ClientExecutor(machine, this, this, effect => Inbox!.Publish(effect)), limits);
    }

    public string Name { get; }

    public ClientId Number { get; }

    public RunInbox<ClientInput> Inbox { get; }

    /// <summary>Whether the network delivers each update twice.</summary>
    public bool SendsTwice { get; set; }

    /// <summary>The number of coming messages whose sending makes the actor throw.</summary>
    public int SendFailures { get; set; }

    public bool IsFailing => SendFailures > 0;

    /// <summary>Waits for the next training task.</summary>
    public Training ExpectTask() => _trainer.ExpectMsg<Training>();

    /// <summary>Waits for the next training task and completes it with the given update.</summary>
    public void Train(float update) => ExpectTask().Finish(update);

    /// <summary>Disconnects the client permanently.</summary>
    public void Vanish() => _run.Aggregator.Tell(new RunInput.SessionLost(Number, First));

    /// <summary>Makes the client's actor throw the given number of consecutive times.</summary>
    public void Fail(int times)
    {
        SendFailures = times;
        Inbox.Tell(new ClientInput.Connected());
    }

    public TellResult RepeatLastMessage() => _run.Aggregator.Tell(new RunInput.FromClient(Number, First, _lastSent!));

    void IClientPort.Send(AggregatorMessage message)
    {
        if (SendFailures > 0)
        {
            SendFailures--;
            throw new IOException("the socket is closed");
        }

        _lastSent = message;
        for (int copies = SendsTwice && message is AggregatorMessage.UpdateReady ? 2 : 1; copies > 0; copies--)
        {
            RepeatLastMessage();
        }
    }

    void IClientPort.Fetch(TaskKey key, Sha256Digest model, IInbox<ClientInput> replyTo) =>
        replyTo.Tell(new ClientInput.Fetched(key, model, _run.Models.Find(model)!));

    void IClientPort.Upload(TaskKey key, LocalUpdate.Ready update, IInbox<ClientInput> replyTo)
    {
        _run.Updates.Put(Number, update.Note.Body, update.Values);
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
