namespace FedActors.Node.Sessions;

/// <summary>Delays a node's downloads and uploads to the speeds in <c>node.emulate</c>. Control messages pass at once.</summary>
internal sealed class EmulatedLink(IClientPort link, MachineProfile machine, TimeProvider time) : IClientPort
{
    // Orders a delayed upload with the client's own calls, which the link expects one at a time.
    private readonly Lock _gate = new();
    private int _transfer;

    public static IClientPort Wrap(IClientPort link, MachineProfile machine, TimeProvider time) =>
        IsSlow(machine) ? new EmulatedLink(link, machine, time) : link;

    public void Send(AggregatorMessage message) => Locked(() => link.Send(message));

    public void Fetch(TaskKey key, Sha256Digest model, IInbox<ClientInput> replyTo) => Locked(() =>
    {
        (int transfer, long began) = (++_transfer, time.GetTimestamp());
        link.Fetch(key, model, machine.Download is not { } speed ? replyTo : new Relay(reply => Later(
            transfer, began,
            reply is ClientInput.Fetched got ? (got.StepBytes ?? (sizeof(float) * (double)got.Model.Dimension)) / speed : 0,
            () => replyTo.Tell(reply is ClientInput.Fetched done ? done with { BytesPerSecond = speed } : reply))));
    });

    public void Upload(TaskKey key, LocalUpdate.Ready update, IInbox<ClientInput> replyTo) => Locked(() => Later(
        ++_transfer, time.GetTimestamp(), (double)update.BodyBytes / machine.Upload ?? 0,
        () => link.Upload(key, update, new Relay(reply => replyTo.Tell(
            reply is ClientInput.Uploaded done
                ? done with { BytesPerSecond = machine.Upload ?? done.BytesPerSecond } : reply)))));

    public void Cancel(TaskKey key) => Locked(() =>
    {
        _transfer++;
        link.Cancel(key);
    });

    /// <summary>Returns a follow-up whose answer is held back for the time of both its transfers.</summary>
    public static FollowUpQuery Delay(FollowUpQuery query, MachineProfile machine, TimeProvider time) =>
        IsSlow(machine) ? DelayReply(query, machine, time) : query;

    private static bool IsSlow(MachineProfile machine) => machine is not { Upload: null, Download: null };

    private static FollowUpQuery DelayReply(FollowUpQuery query, MachineProfile machine, TimeProvider time) => query with
    {
        Reply = values =>
        {
            byte[] answer = values.ToArray();
            double seconds = ((double)query.Query.Length / machine.Download ?? 0) + ((double)answer.Length / machine.Upload ?? 0);
            _ = Task.Delay(TimeSpan.FromSeconds(Math.Min(seconds, 1e6)), time)
                .ContinueWith(_ => query.Reply(answer), TaskScheduler.Default);
        },
    };

    private void Later(int transfer, long began, double seconds, Action action) =>
        _ = Task.Delay(TimeSpan.FromSeconds(Math.Clamp(seconds - time.GetElapsedTime(began).TotalSeconds, 0, 1e6)), time)
            .ContinueWith(_ => Locked(() => (transfer == _transfer ? action : null)?.Invoke()), TaskScheduler.Default);

    private void Locked(Action action)
    {
        lock (_gate)
        {
            action();
        }
    }

    private sealed class Relay(Action<ClientInput> forward) : IInbox<ClientInput>
    {
        public TellResult Tell(ClientInput message)
        {
            forward(message);
            return TellResult.Accepted;
        }
    }
}
