namespace FedActors.Network.Server;

/// <summary>
/// Stores lists that are too long for a message, so that nodes can download them by digest. Each list is serialised once per
/// cohort. Thread-safe.
/// </summary>
internal sealed class Attachments
{
    // A secure aggregation attempt has three lists: keys, survivors and signatures. A fourth entry allows downloads to finish
    // after their attempt has failed.
    private const int KeptMax = 4;

    // Lists with fewer elements than this always fit in the message.
    private const int CountMin = 32;

    private readonly Lock _lock = new();
    private readonly List<Kept> _kept = [];

    /// <summary>Stores a message's list as an attachment if it is too long to send inline.</summary>
    /// <returns>The reference to send instead of the list; null if the list is sent inline.</returns>
    public AttachmentNote? Post(ClientMessage message)
    {
        if (message is not ClientMessage.Secure { Ask: var ask } || AttachmentText.CountOf(ask) < CountMin)
        {
            return null;
        }

        object list = AttachmentText.ListOf(ask)!;
        lock (_lock)
        {
            Kept? known = _kept.Find(kept => ReferenceEquals(kept.List, list));
            if (known is null)
            {
                byte[] text = AttachmentText.ToLetter(ask);
                bool isLong = text.Length > WireLimits.InlineBytesMax;
                known = new Kept(list, isLong ? new AttachmentNote(Sha256Digest.Of(text), text.Length) : null, isLong ? text : []);
                if (_kept.Count == KeptMax)
                {
                    _kept.RemoveAt(0);
                }

                _kept.Add(known);
            }

            return known.Note;
        }
    }

    /// <summary>Returns the attachment with the given digest, or null if it is unknown or has been evicted.</summary>
    public byte[]? Find(Sha256Digest digest)
    {
        lock (_lock)
        {
            return _kept.Find(kept => kept.Note?.Digest == digest)?.Text;
        }
    }

    public void Clear()
    {
        lock (_lock)
        {
            _kept.Clear();
        }
    }

    private sealed record Kept(object List, AttachmentNote? Note, byte[] Text);
}
