namespace FedActors.Network.Server;

/// <summary>
/// Accepts small updates that are sent inline with their UpdateReady messages, under the same rules as uploads. A rejected
/// update is treated as if it had not been sent: the aggregator reports it as missing, and the node then uploads it separately
/// and receives the error.
/// </summary>
internal sealed class EnclosedUpdates(UpdateSpool spool, AssignedTasks tasks, ServerLimits limits, NetworkMetrics metrics, TimeProvider time)
{
    /// <summary>Adds an update that was sent inline with its UpdateReady message to the spool.</summary>
    /// <returns>The reason for rejecting the update, for the log; null if it was accepted or was already present.</returns>
    public async Task<Problem?> Take(NodeSession session, AggregatorMessage.UpdateReady offer, EnclosedBody enclosed)
    {
        (Peer peer, ReadOnlyMemory<byte> file) = (session.Peer, enclosed.File);
        int bytesMax = Math.Max(limits.EnclosedBytesMax, session.AnswerBytesMax);
        if (spool.FormFor(peer.Client) is not { } form || tasks.Judge(peer.Client, offer.Key, offer.Note.Body, out UploadReceipt? receipt) is not null || receipt is not null)
        {
            // The update is no longer needed or is already in the spool. The aggregator's reply tells the node which is the
            // case.
            return null;
        }

        if (file.Length > bytesMax || peer.Quota.UploadBytes.Take(0) > TimeSpan.Zero)
        {
            return new Problem(413, Reasons.TooLarge, $"An update was sent inline with {file.Length} bytes of data; inline data "
                + $"is accepted only up to {bytesMax} bytes, and only while the node is within its upload "
                + "quota.", Retryable: true);
        }

        metrics.Received(file.Length);
        peer.Quota.UploadBytes.Charge(file.Length);
        if (spool.Open(peer.Client, offer.Key, offer.Note.Body, file.Length, out SpoolBody? body) is { } full)
        {
            return full;
        }

        try
        {
            return await Write(peer, offer, file, form, body!);
        }
        catch (IOException error)
        {
            // This is a spool disk error, so keep the session. The node's subsequent upload hits the same error and reports it.
            spool.Remove(body!);
            return new Problem(507, Reasons.SpoolFull, "The spool could not store an update that was sent inline: "
                + $"{error.Message}", Retryable: true, RetryAfterMilliseconds: 5000);
        }
    }

    private async Task<Problem?> Write(Peer peer, AggregatorMessage.UpdateReady offer, ReadOnlyMemory<byte> file, UpdateForm form, SpoolBody body)
    {
        using WriterTurn turn = await body.Enter(() => { });
        if (body.IsRemoved || (body.Source is null && body.Received != 0))
        {
            // The update was discarded in the meantime, or a separate upload of it is already in progress.
            return null;
        }

        Problem? problem = body.Source is not null ? null
            : body.Append(new ReadOnlySequence<byte>(file), form) ?? spool.Verify(body, form, time.GetUtcNow());
        body.Rest();
        if (problem is not null)
        {
            spool.Remove(body);
            return problem;
        }

        tasks.Receive(peer.Client, body.ReceiptFor(offer.Key));
        return null;
    }
}
