namespace FedActors.Simulation.Cluster;

/// <summary>Simulates the transfers of models and updates between a site's process and its seed node, one at a time.</summary>
internal sealed class SiteTransfers(SimulatedCluster cluster, SiteClient centre, Device device)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10), ProgressInterval = TimeSpan.FromSeconds(1);

    private Transfer? _present;

    public void Fetch(TaskKey key, Sha256Digest model, IInbox<ClientInput> replyTo)
    {
        long bytes = centre.Run.Task.Computation is not null ? sizeof(float) * (long)(centre.Run.Models.Find(model)?.Dimension ?? 0)
            : centre.Run.Options is { Download.IsPlain: true, CompressesAutomatically: false } ? centre.Run.Task.ModelBytes
            : centre.Run.Steps.BytesOf(centre.Client, centre.Incarnation, model, centre.Run.Task.ModelBytes);
        Begin(new Download(this, key, bytes, model, replyTo), device.DownloadOf(bytes));
    }

    public void Upload(TaskKey key, LocalUpdate.Ready update, IInbox<ClientInput> replyTo) =>
        Begin(new Handover(this, key, update, replyTo), device.UploadOf(update.BodyBytes));

    /// <summary>Cancels the task's transfer without notifying the client.</summary>
    public void Cancel(TaskKey key)
    {
        if (_present?.Key == key)
        {
            _present.Fill(TimeSpan.Zero);
            _present = null;
        }
    }

    private void Begin(Transfer transfer, TimeSpan duration)
    {
        _present = transfer;
        transfer.Begin(duration);
    }

    /// <summary>Returns the update store of the seed node that this site can currently reach, or null.</summary>
    private UpdateStore? FindWay()
    {
        if (cluster.Options.OnDemand)
        {
            return cluster.IsReachable(centre.Client, LinkDirection.Both) ? centre.Run.Leader!.UpdateStore : null;
        }

        return centre.Session is { } session && session.IsReachable(LinkDirection.Both) ? session.Lane.UpdateStore : null;
    }

    /// <summary>
    /// One transfer in virtual time. It fails if the link is cut when the transfer ends. If the link was already cut at the
    /// start, the transfer fails after a timeout.
    /// </summary>
    private abstract class Transfer(SiteTransfers all, TaskKey key, LinkDirection direction, long bytes, IInbox<ClientInput> replyTo) : LoopEvent
    {
        private UpdateStore? _way;
        private TimeSpan _took;

        public TaskKey Key => key;

        protected SiteTransfers All => all;

        protected double? Speed =>
            bytes >= LinkSpeed.BytesMin || all.Centre.Run.Options.IsAutoPaced ? LinkSpeed.Of(bytes, _took) : null;

        public void Begin(TimeSpan duration)
        {
            _way = all.FindWay();
            TimeSpan wait = all.Cluster.Network.Queues.Wait(all.Centre.Client.Value, direction, depth: default);
            _took = _way is not null ? wait + duration + all.Cluster.Network.Delay() : Timeout;
            all.Cluster.Loop.After(_took, this);
            if (_way is not null && Fill(wait + duration))
            {
                all.Cluster.Loop.After(wait + ProgressInterval, ShowProgress);
            }
        }

        /// <summary>Fills the link's queue for the given time. Returns false if links have no queues.</summary>
        public bool Fill(TimeSpan duration)
        {
            bool hasQueue = all.Cluster.Options.Network.Queue > TimeSpan.Zero;
            if (hasQueue)
            {
                all.Cluster.Network.Queues.Transfer(all.Centre.Client.Value, direction, duration);
            }

            return hasQueue;
        }

        /// <summary>The seed node sees the bytes move while the heartbeats wait behind them.</summary>
        private void ShowProgress()
        {
            if (all.Centre.IsAlive && all._present == this && all.FindWay() == _way)
            {
                var progress = new RunInput.Transferring(all.Centre.Client, all.Centre.Incarnation);
                all.Centre.Session?.Lane.Aggregator?.Inbox.Tell(progress);
                all.Cluster.Loop.After(ProgressInterval, ShowProgress);
            }
        }

        public override void Occur()
        {
            if (all.Centre.IsAlive && all._present == this)
            {
                all._present = null;
                long moved = _way is null ? 0 : bytes;
                all.Centre.Run.UploadedBytes += direction == LinkDirection.Up ? moved : 0;
                all.Centre.Run.DownloadedBytes += direction == LinkDirection.Down ? moved : 0;
                replyTo.Tell(End(_way is not null && all.FindWay() == _way ? _way : null));
            }
        }

        /// <param name="way">The seed node's update store; null if the transfer failed.</param>
        protected abstract ClientInput End(UpdateStore? way);
    }

    private sealed class Download(SiteTransfers all, TaskKey key, long bytes, Sha256Digest model, IInbox<ClientInput> replyTo)
        : Transfer(all, key, LinkDirection.Down, bytes, replyTo)
    {
        protected override ClientInput End(UpdateStore? way) => way is not null && All.Centre.Run.Models.Find(model) is { } found
            ? new ClientInput.Fetched(Key, model, found, Speed)
            : new ClientInput.FetchFailed(Key, $"model {model.Short} could not be downloaded", IsGone: way is not null);
    }

    private sealed class Handover(SiteTransfers all, TaskKey key, LocalUpdate.Ready update, IInbox<ClientInput> replyTo)
        : Transfer(all, key, LinkDirection.Up, update.BodyBytes, replyTo)
    {
        protected override ClientInput End(UpdateStore? way)
        {
            if (way is null)
            {
                return new ClientInput.UploadFailed(Key, "the aggregator cannot be reached");
            }

            way.Put(All.Centre.Client, update.Note.Body, update.Values);
            return new ClientInput.Uploaded(Key, Speed);
        }
    }

    private SimulatedCluster Cluster => cluster;

    private SiteClient Centre => centre;
}
