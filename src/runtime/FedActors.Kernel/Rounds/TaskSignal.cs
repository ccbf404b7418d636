namespace FedActors.Core.Rounds;

/// <summary>What the transport has seen of a site's task. Only observers receive it; it never affects a round.</summary>
/// <param name="Round">The task's round, if the transport knows it.</param>
/// <param name="Blob">What is downloaded, which need not be the task's model.</param>
internal readonly record struct TaskSignal(
    ClientId Client, TaskSignalKind Kind, RoundNumber? Round = null, Sha256Digest? Blob = null);

internal enum TaskSignalKind
{
    Accepted,
    DownloadBegan,
    DownloadEnded,
    UploadBegan,
}
