namespace FedActors.Learning.Processes;

/// <summary>Counts what happens in each minute. It is not thread-safe.</summary>
internal sealed class MinuteCounter(TimeProvider time)
{
    private long _began = time.GetTimestamp(), _total;

    /// <summary>Returns the total of the current minute.</summary>
    public long Add(long amount)
    {
        if (time.GetElapsedTime(_began) >= TimeSpan.FromMinutes(1))
        {
            (_began, _total) = (time.GetTimestamp(), 0);
        }

        return _total += amount;
    }
}
