namespace FedActors.Node.Training;

/// <summary>Makes queries and follow-ups as slow as the machine in <c>node.emulate</c>. Each is one pass over its rows.</summary>
internal sealed class EmulatedAnswerer(IQueryAnswerer answerer, long rows, MachineProfile machine, TimeProvider time)
    : IQueryAnswerer
{
    private const double SecondsMax = 1e6;

    private long? _origin;

    public long[] Answer(ReadOnlyMemory<byte> query, CancellationToken cancellation)
    {
        long began = time.GetTimestamp();
        double slowdown = machine.SlowdownAt(time.GetElapsedTime(_origin ??= began));
        long[] answer = answerer.Answer(query, cancellation);
        double real = time.GetElapsedTime(began).TotalSeconds;
        double work = (double)rows / answerer.LastStride / machine.CurrentSpeed ?? real;
        double left = (machine.Overhead?.TotalSeconds ?? 0) + (slowdown * work) - real;
        Task.Delay(TimeSpan.FromSeconds(Math.Clamp(left, 0, SecondsMax)), time, cancellation).GetAwaiter().GetResult();
        return answer;
    }
}
