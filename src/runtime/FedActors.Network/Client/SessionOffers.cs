namespace FedActors.Network.Client;

/// <summary>
/// Remembers the update offers (UpdateReady messages) that a node sent in one session, so that the seed node's receipts need
/// not repeat their content. One thread writes offers and another reads receipts.
/// </summary>
internal sealed class SessionOffers(WelcomeTerms terms)
{
    // The number of offers to remember. A receipt refers to the last offer that the seed node has seen, and the node can have
    // sent only a few more since.
    private const int KeptMax = 8;

    private readonly SaidOnce _node = new(), _seed = new();
    private readonly List<AggregatorMessage.UpdateReady> _offered = new();

    /// <summary>Omits the certificate from an offer if the seed node already has it from an earlier offer.</summary>
    public WireMessage.FromNode Shorten(WireMessage.FromNode message)
    {
        if (message.Message is not AggregatorMessage.UpdateReady { Note.Seal: { } seal } offer)
        {
            return message;
        }

        lock (_offered)
        {
            if (_offered.Count == KeptMax)
            {
                _offered.RemoveAt(0);
            }

            _offered.Add(offer);
        }

        return message with { Message = offer with { Note = offer.Note with { Seal = seal with { Certificate = _node.Say(seal.Certificate) } } } };
    }

    /// <summary>Called if an update offer was not sent, so that the next offer includes the certificate again.</summary>
    public void Forget() => _node.Forget();

    /// <summary>Reconstructs the full receipt from its short form.</summary>
    /// <exception cref="WireException">The receipt matches no update offered in this session.</exception>
    public ClientMessage.Receipted Complete(ShortReceipt receipt)
    {
        AggregatorMessage.UpdateReady? offer;
        lock (_offered)
        {
            offer = _offered.FindLast(offer => offer.Note.Seal!.Nonce == receipt.Nonce);
        }

        return offer?.Note.Seal is { } seal
            ? new ClientMessage.Receipted(receipt.Complete(new SignedReceipt(seal.ReceiptOf(terms.RunId, offer.Key, terms.Client, offer.Note), seal), _seed.Hear(receipt.Certificate)))
            : throw new WireException(Reasons.Malformed, "the seed node sent a receipt for an update that this node did not "
                + "offer in this session.");
    }
}
