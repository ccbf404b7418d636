namespace FedActors.Network.Server;

/// <summary>A thread-safe token bucket with a sustained rate and a burst size.</summary>
internal sealed class TokenBucket
{
    private readonly Lock _lock = new();
    private readonly double _perSecond, _burst;
    private readonly TimeProvider _time;
    private double _tokens;
    private long _filledAt;

    public TokenBucket(double perSecond, double burst, TimeProvider time)
    {
        (_perSecond, _burst, _time, _tokens) = (perSecond, burst, time, burst);
        _filledAt = time.GetTimestamp();
    }

    /// <summary>Takes tokens if at least one is available.</summary>
    /// <param name="count">The number of tokens. The balance can become negative, which delays later callers.</param>
    /// <returns>Zero if the tokens were taken; otherwise the time to wait before retrying.</returns>
    public TimeSpan Take(double count)
    {
        lock (_lock)
        {
            long now = _time.GetTimestamp();
            _tokens = Math.Min(_burst, _tokens + (_time.GetElapsedTime(_filledAt, now).TotalSeconds * _perSecond));
            _filledAt = now;
            if (_tokens < 1)
            {
                return TimeSpan.FromSeconds((1 - _tokens) / _perSecond);
            }

            _tokens -= count;
            return TimeSpan.Zero;
        }
    }

    /// <summary>Takes tokens unconditionally, to account for usage that has already happened.</summary>
    public void Charge(double count)
    {
        lock (_lock)
        {
            _tokens -= count;
        }
    }
}
