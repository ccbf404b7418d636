namespace FedActors.Core.Protocol;

/// <summary>When a node that had too little memory for any training tries again.</summary>
internal static class MemoryRetry
{
    // A try starts the trainer several times, and can delay its round. The waits therefore grow with the run.
    private const int WaitMin = 2, WaitMax = 32;

    public static int FindRound(RoundNumber failed) => failed.Value + Math.Clamp(failed.Value, WaitMin, WaitMax);
}
