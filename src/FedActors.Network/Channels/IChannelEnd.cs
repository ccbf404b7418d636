namespace FedActors.Network.Channels;

/// <summary>What hears the other side of a connection's second channel.</summary>
internal interface IChannelEnd
{
    /// <summary>A frame has come. Called by one thread at a time; it must return soon.</summary>
    /// <param name="frame">Its bytes, which belong to the receiver.</param>
    void Receive(ReadOnlyMemory<byte> frame);

    /// <summary>A frame has come that is longer than any may be; it was thrown away.</summary>
    /// <param name="bytes">How long it was.</param>
    void ReceiveTooLong(long bytes);

    /// <summary>Nothing is written any more. Called once; frames that were under way may still come.</summary>
    void End();
}

/// <summary>A data centre's part in the cluster, which outlives its sessions.</summary>
internal interface IClusterMembership
{
    IChannelEnd Attach(ChannelQueue outgoing);

    /// <summary>Leaves the cluster in order, while there still is a connection.</summary>
    /// <param name="timeMax">How long that may take, and some seconds more while a seed is connected; the seeds find out by themselves otherwise.</param>
    void Leave(TimeSpan timeMax);
}
