namespace FedActors.Runs.Remote;

/// <summary>The run that the caller waited for has neither finished nor a partial result.</summary>
internal sealed class RunEndedException(RunStatus run) : Exception($"run {run.RunId}: {run.Detail}. What to do: {run.Next}.")
{
    public RunStatus Run => run;
}
