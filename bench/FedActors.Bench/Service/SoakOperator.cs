using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;
using FedActors.Core.Lifecycle;
using FedActors.Core.Rounds;
using FedActors.Network.Admin;
using FedActors.Network.Client;
using FedActors.Reports.Tabular.Studies;

namespace FedActors.Bench.Service;

/// <summary>Starts the soak test's runs, follows them to their ends, and checks their outcomes and results.</summary>
internal sealed class SoakOperator(SoakCluster cluster, SeedClient client)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90), RetryDelay = TimeSpan.FromMilliseconds(25);

    private readonly Dictionary<string, SoakRun> _started = [];
    private readonly ConcurrentDictionary<SoakRun, string> _firstResults = [];

    /// <summary>The name of the run, for each check that has failed.</summary>
    public ConcurrentQueue<string> Errors { get; } = [];

    public int Started => _started.Count;

    /// <summary>Submits a run. The returned task completes at the run's end, with its duration in seconds.</summary>
    /// <param name="victim">The process to kill and restart after the run's first round, or null.</param>
    public Task<double> Start(SoakRun run, bool isNow, int? victim = null)
    {
        string name = $"{run.Name}-{Started + 1}", settings = $"name = {name}, data.source = declared, {run.Settings}";
        long began = Stopwatch.GetTimestamp();
        (isNow ? client.StartNowAsync(settings) : client.StartAsync(settings)).GetAwaiter().GetResult();
        _started.Add(name, run);
        if (victim is { } index)
        {
            RunStatus before = AwaitAsync(name, status => status.Committed > 0).GetAwaiter().GetResult();
            cluster.Processes[index].Kill();
            Check(name, "outcome before the kill", null, before.Outcome);
            cluster.Restart(index);
        }

        return FollowAsync(name, run, began);
    }

    /// <summary>Checks that the list of runs still has the right outcome for every run.</summary>
    public void CheckList()
    {
        var listed = client.RunsAsync().GetAwaiter().GetResult().ToDictionary(row => row.RunId, row => row.Outcome);
        foreach ((string name, SoakRun run) in _started)
        {
            Check(name, "listed outcome", run.Outcome, listed.GetValueOrDefault(name));
        }
    }

    private async Task<double> FollowAsync(string name, SoakRun run, long began)
    {
        if (run == SoakRun.Stopped)
        {
            await AwaitAsync(name, status => status.Committed > 0);
            await client.WishAsync(name, RunWish.Stop);
        }
        else if (run == SoakRun.Rejected)
        {
            await AwaitAsync(name, status => status.WaitsFor?.Reason == WaitReason.Approval);
            cluster.Reject(name);
        }

        RunStatus ended = await AwaitAsync(name);
        double seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
        Check(name, $"outcome ({ended.Detail})", run.Outcome, ended.Outcome);
        if (ended.Outcome == RunOutcome.Finished)
        {
            string result = await RetryAsync(() => ResultAsync(ended));
            Check(name, "result", _firstResults.GetOrAdd(run, result), result);
        }

        return seconds;
    }

    /// <summary>Waits until the run has ended or meets the condition.</summary>
    private async Task<RunStatus> AwaitAsync(string name, Func<RunStatus, bool>? condition = null)
    {
        for (long began = Stopwatch.GetTimestamp(); ; await Task.Delay(condition is null ? TimeSpan.Zero : RetryDelay))
        {
            RunStatus status =
                await RetryAsync(() => condition is null ? client.NextStatusAsync(name) : client.StatusOfAsync(name));
            if (status.Outcome is not null || condition?.Invoke(status) == true)
            {
                return status;
            }

            if (Stopwatch.GetElapsedTime(began) > Patience)
            {
                IEnumerable<string> logs = cluster.Processes.Select(process => $"{process.Name}:\n{process.Tail()}");
                throw new TimeoutException($"Run {name} is stuck: {status}\n{string.Join('\n', logs)}");
            }
        }
    }

    private async Task<string> ResultAsync(RunStatus run)
    {
        if (!run.IsStudy)
        {
            return (await client.ModelAsync(run.RunId, run.Committed)).Digest;
        }

        StoredStudy study = await client.ResultAsync(run.RunId, waits: false, StoredStudyJson.Default.StoredStudy);
        return JsonSerializer.SerializeToElement(study, StoredStudyJson.Default.StoredStudy).GetProperty("result").GetRawText();
    }

    /// <summary>Repeats a request while the seed node restarts.</summary>
    private static async Task<T> RetryAsync<T>(Func<Task<T>> ask)
    {
        for (long began = Stopwatch.GetTimestamp(); ;)
        {
            try
            {
                return await ask();
            }
            catch (Exception error) when (error is NoSeedException or ProblemException { Problem.Retryable: true }
                && Stopwatch.GetElapsedTime(began) < Patience)
            {
                await Task.Delay(RetryDelay);
            }
        }
    }

    private void Check<T>(string name, string what, T expected, T found)
    {
        if (!Equals(expected, found))
        {
            Errors.Enqueue(name);
            Console.Error.WriteLine($"soak: run {name}, {what}: expected {expected}, found {found}");
        }
    }
}
