namespace FedActors.Core.Execution;

/// <summary>The outcome of a work item: its status and either its result or its error.</summary>
internal readonly record struct WorkOutcome<TResult>
{
    private readonly TResult? _result;

    /// <summary>Creates an outcome.</summary>
    public WorkOutcome(WorkStatus status, TResult? result, Exception? error) =>
        (Status, _result, Error) = (status, result, error);

    /// <summary>How the work ended.</summary>
    public WorkStatus Status { get; }

    /// <summary>The exception that the work threw; null unless it failed.</summary>
    public Exception? Error { get; }

    /// <summary>The value that the work returned. Throws unless the work completed.</summary>
    public TResult Result => Status == WorkStatus.Completed
        ? _result!
        : throw new InvalidOperationException($"The work has no result because its status is {Status}, not Completed.", Error);
}
