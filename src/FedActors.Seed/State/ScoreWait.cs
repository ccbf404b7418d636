namespace FedActors.Seed.State;

/// <summary>Tracks whether test scores of an ended run can still arrive.</summary>
internal sealed class ScoreWait
{
    // A node that does not poll for the run's steps never says that it has no scores.
    private static readonly TimeSpan ReportsMax = TimeSpan.FromSeconds(5);

    private volatile Func<bool>? _isEvaluating;

    /// <summary>Whether the scoring step has asked the sites to evaluate the exported model.</summary>
    public bool HasAsked { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether the scoring step is waiting for those evaluations or for their sum.</summary>
    public bool IsSumming { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Notes that the sites have been told of the run's end.</summary>
    /// <param name="haveEvaluated">Returns whether all of them have said that they have evaluated the model.</param>
    public void Release(Func<bool> haveEvaluated)
    {
        long began = TimeProvider.System.GetTimestamp();
        _isEvaluating = () => !HasAsked && TimeProvider.System.GetElapsedTime(began) < ReportsMax && !haveEvaluated();
    }

    /// <summary>Whether the run has not released its sites yet, so that their scores may still be summed.</summary>
    public bool HoldsSites => _isEvaluating is null;

    public bool ExpectsReports => _isEvaluating?.Invoke() == true;
}
