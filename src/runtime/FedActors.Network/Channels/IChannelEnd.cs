namespace FedActors.Network.Channels;

/// <summary>Receives the frames of a connection's cluster channel.</summary>
internal interface IChannelEnd
{
    /// <summary>Handles a received frame. Calls do not overlap, and must not block.</summary>
    /// <param name="frame">The frame's bytes, which the receiver may keep.</param>
    void Receive(ReadOnlyMemory<byte> frame);

    /// <summary>Reports that an oversized frame was discarded.</summary>
    /// <param name="bytes">The frame's size.</param>
    void ReceiveTooLong(long bytes);

    /// <summary>
    /// Signals that no more frames will be written to the connection. It is called once, and frames in flight may still arrive
    /// afterwards.
    /// </summary>
    void End();
}

/// <summary>A node's cluster membership, which outlives its sessions.</summary>
internal interface IClusterMembership
{
    /// <summary>
    /// Returns the function that attaches the next connection. Call this method before connecting, because the seed node's
    /// first frame may reflect the membership state at any time after the connection attempt begins.
    /// </summary>
    Func<ChannelQueue, IChannelEnd> PrepareAttach();

    /// <summary>Leaves the cluster gracefully. Call it while a connection is still open.</summary>
    /// <param name="timeMax">
    /// The timeout, which is extended by a few seconds while a seed node is connected. If it expires, the seed nodes detect the
    /// departure themselves.
    /// </param>
    Task LeaveAsync(TimeSpan timeMax);
}
