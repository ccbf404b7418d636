namespace FedActors.Federation.Tasks;

/// <summary>
/// Makes a node that is unable to do its tasks leave the run. Every kind of run then treats the site as absent, and the site's
/// decision tells the cause. Simulated sites follow the same rule.
/// </summary>
/// <param name="answersQueries">Whether one declined task would cost all sites their answers, or end the run.</param>
/// <param name="decline">Ends the step and declines the run. From then on, the session sends nothing.</param>
internal sealed class FailureWatch(bool answersQueries, Action<NodeFailure> decline)
{
    // A trainer's process is restarted after a crash, and often works again.
    private const int TrainingFailuresMax = 2;

    private readonly TaskCompletionSource _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _failures;
    private NodeFailure? _last;

    /// <summary>Completes when training has failed too often, so that the node must end its step.</summary>
    public Task Failed => _failed.Task;

    /// <summary>Called by the client's actor, before the client processes the input.</summary>
    public void Observe(ClientInput input)
    {
        if (input is ClientInput.Uploaded)
        {
            _failures = 0;
        }

        // A node that cannot train can still score models and receive the final one.
        if (input.Failure is not { } failure || failure is NodeFailure.TrainingMemory or NodeFailure.NoExamples)
        {
            return;
        }

        if (answersQueries)
        {
            decline(failure);
        }
        else if (++_failures >= TrainingFailuresMax)
        {
            // The client still declines this task, because the trainer's reason may help the operator.
            _last ??= failure;
            _failed.TrySetResult();
        }
    }

    /// <summary>Declines the run if training has failed too often. Call it when the step has ended.</summary>
    public void Conclude()
    {
        if (_last is { } failure)
        {
            decline(failure);
        }
    }
}
