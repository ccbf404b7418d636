namespace FedActors.Core.Rounds;

/// <summary>An update that arrived after its round stopped accepting updates.</summary>
/// <param name="Incarnation">The incarnation of the client that offered the update.</param>
/// <param name="WasCounted">
/// Whether the update was already counted in an attempt that later failed. If so, the sender has received an answer and will
/// not offer the update again.
/// </param>
internal sealed record LateUpdate(TaskKey Key, ClientId Client, Incarnation Incarnation, UpdateNote Note, bool WasCounted = false);
