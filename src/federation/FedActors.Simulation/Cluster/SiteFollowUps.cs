namespace FedActors.Simulation.Cluster;

/// <summary>Answers one site's follow-up queries, in the virtual time that its machine and its link need for them.</summary>
internal sealed class SiteFollowUps
{
    private readonly SiteClient _site;
    private readonly FollowUpAnswerer _answerer;
    private ParallelJobs.Job<byte[]>? _job;

    public SiteFollowUps(SiteClient site)
    {
        _site = site;
        _answerer = new(Run.Task.Computation!.AnswererOf(site.Client), (QueryClient)site.Machine.Sum, Run.FollowUps!, RunWork);
    }

    private SimulatedRun Run => _site.Run;

    private EventLoop Loop => Run.Cluster.Loop;

    public void OnTask(ClientMessage.TrainTask task) => _answerer.OnTask(task);

    public void OnSent(TaskKey key)
    {
        FinishWork();
        _answerer.OnSent(key, isHistogram: true);
    }

    public void Take(FollowUpQuery query)
    {
        if (Run.Task.IsSynthetic)
        {
            _answerer.Take(query);
            return;
        }

        FinishWork();
        ParallelJobs.Job<byte[]> job = _job = Run.Cluster.Jobs.Start(_ => Answer(query));
        Run.DownloadedBytes += query.Query.Length;
        TimeSpan duration = _site.Process.Device.DownloadOf(query.Query.Length) + _site.DrawDuration(Run.Options.Local);
        Loop.After(duration, () => Upload(query, job.Wait()));
    }

    /// <summary>Call it before the site's state changes, so that no answer depends on the timing of real threads.</summary>
    public void FinishWork() => _job?.Wait();

    /// <summary>Synthetic work stays on the loop, where messages can overtake it. Other work has its thread already.</summary>
    private void RunWork(Action work)
    {
        if (Run.Task.IsSynthetic)
        {
            Loop.After(Run.Cluster.Options.WorkTime, work);
            return;
        }

        work();
    }

    private byte[] Answer(FollowUpQuery query)
    {
        byte[] answer = [];
        _answerer.Take(query with { Reply = values => answer = values.ToArray() });
        return answer;
    }

    private void Upload(FollowUpQuery query, byte[] answer) => Loop.After(_site.Process.Device.UploadOf(answer.Length), () =>
    {
        if (_site.IsAlive)
        {
            Run.UploadedBytes += answer.Length;
            query.Reply(answer);
        }
    });
}
