namespace FedActors.Network.Wire;

/// <summary>
/// Encodes and decodes session frames as JSON. Decoding any input yields either a message or a <see cref="WireException"/>.
/// </summary>
internal static class WireCodec
{
    /// <summary>Writes a message as UTF-8 JSON.</summary>
    /// <exception cref="WireException">The message is too long, or contains a number that JSON cannot represent.</exception>
    public static void Write(WireMessage message, IBufferWriter<byte> destination) => WriteRecord(RecordOf(message), destination);

    /// <inheritdoc cref="Write"/>
    public static void WriteRecord(object record, IBufferWriter<byte> destination)
    {
        long length = WireJson.Write(record, destination);
        if (length > WireLimits.MessageBytesMax)
        {
            throw TooLarge(length);
        }
    }

    /// <summary>Reads one message.</summary>
    /// <param name="from">
    /// The side that sent the message. A message type that only the other side may send is rejected as unknown.
    /// </param>
    public static WireMessage Read(ReadOnlySpan<byte> utf8, WireSide from)
    {
        if (utf8.Length > WireLimits.MessageBytesMax)
        {
            throw TooLarge(utf8.Length);
        }

        Kind kind = KindOf(utf8, from);
        return WireJson.Read(utf8, kind.Record, kind.Name) switch
        {
            IFrame frame => frame.ToMessage(),
            AggregatorMessage message => new WireMessage.FromNode(message),
            ClientMessage message => new WireMessage.FromSeed(message),
            WelcomeTerms terms => new WireMessage.Welcome(terms),
            Refusal refusal => new WireMessage.Refused(refusal),
            ShortReceipt receipt => new WireMessage.Countersigned(receipt),
            object message => (WireMessage)message,
        };
    }

    /// <summary>Returns the record to serialise: the message itself, or a frame type if its JSON has a different shape.</summary>
    private static object RecordOf(WireMessage message) => message switch
    {
        WireMessage.FromNode { Message: AggregatorMessage.UpdateReady ready } node =>
            new UpdateReadyFrame(ready.Key, ready.Note, node.Enclosed) { Early = node.IsEarly },
        WireMessage.FromNode { Message: AggregatorMessage.Secured secured } => SecuredFrames.Of(secured),
        WireMessage.FromNode node => node.Message,
        WireMessage.FromSeed { Message: ClientMessage.TrainTask task } seed => TrainTaskFrame.Of(task, seed.Enclosed),
        WireMessage.FromSeed { Message: ClientMessage.Secure secure } seed => SecureFrames.Of(secure, seed.Letter),
        WireMessage.FromSeed { Message: ClientMessage.Receipted receipted } => ReceiptFrame.Of(receipted),
        WireMessage.FromSeed seed => seed.Message,
        WireMessage.Welcome welcome => welcome.Terms,
        WireMessage.Refused refused => refused.Refusal,
        WireMessage.Countersigned countersigned => countersigned.Receipt,
        _ => message,
    };

    private static Kind KindOf(ReadOnlySpan<byte> utf8, WireSide from)
    {
        try
        {
            var json = new Utf8JsonReader(utf8, new JsonReaderOptions { MaxDepth = WireJson.DepthMax });
            if (!json.Read() || json.TokenType != JsonTokenType.StartObject)
            {
                throw new WireException(Reasons.Malformed, "message: the text is not a JSON object.");
            }

            while (json.Read() && json.TokenType == JsonTokenType.PropertyName)
            {
                bool isType = json.ValueTextEquals("type"u8);
                json.Read();
                if (isType)
                {
                    return json.TokenType == JsonTokenType.String ? KindOf(ref json, from) : throw Untyped();
                }

                json.Skip();
            }

            throw Untyped();
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            throw WireJson.Malformed(error, "message");
        }
    }

    private static Kind KindOf(ref Utf8JsonReader json, WireSide from)
    {
        foreach (Kind kind in Kinds.Of(from))
        {
            if (json.ValueTextEquals(kind.Name))
            {
                return kind;
            }
        }

        string shown = ShownText.Shorten(json.GetString()!, 64, " ...");
        throw new WireException(Reasons.UnknownType, $"a {from.ToString().ToLowerInvariant()} may not send a message of type "
            + $"\"{shown}\"; the allowed types are {string.Join(", ", Kinds.Of(from).Select(kind => kind.Name))}.");
    }

    private static WireException Untyped() => new(Reasons.Malformed, "the message has no string field \"type\".");

    private static WireException TooLarge(long length) =>
        new(Reasons.TooLarge, $"the message is {length} bytes long; the limit is {WireLimits.MessageBytesMax}.");
}
