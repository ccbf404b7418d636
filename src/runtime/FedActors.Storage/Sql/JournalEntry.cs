namespace FedActors.Storage.Sql;

/// <summary>A committed round as stored, without verification. Used for status reports and audits.</summary>
/// <param name="Holder">The <see cref="Core.Leadership.SeedIncarnation"/> that committed the round, as text.</param>
/// <param name="CommittedAt">The commit time by the store's clock.</param>
internal sealed record JournalEntry(
    string RunId,
    RoundNumber Round,
    Epoch Epoch,
    string Holder,
    Sha256Digest Hash,
    Sha256Digest Previous,
    ReadOnlyMemory<byte> Json,
    DateTimeOffset CommittedAt)
{
    /// <summary>Reads the record after checking it against its hash.</summary>
    /// <param name="store">The store's name as shown in messages.</param>
    /// <exception cref="MalformedInputException">The record was changed after it was committed.</exception>
    public RoundRecord Open(string store)
    {
        string place = $"{store}: run {RunId}: round {Round}";
        (RoundRecord? record, Sha256Digest found, MalformedInputException? damage) = Read(place);
        if (found != Hash)
        {
            throw new MalformedInputException(
                place, $"the record's hash is {found.Short}, but it was {Hash.Short} when the round was committed, so the "
                    + "record has been changed or damaged. Restore the store from a backup. `fedactors verify` lists all "
                    + "problems.");
        }

        return record ?? throw damage!;
    }

    /// <summary>Parses the record and computes its hash. If parsing fails, returns the hash of the raw bytes.</summary>
    internal (RoundRecord? Record, Sha256Digest Hash, MalformedInputException? Damage) Read(string place)
    {
        try
        {
            RoundRecord record = RoundRecordJson.Read(Json, place);
            return (record, record.HashOf(Json.Span), null);
        }
        catch (MalformedInputException error)
        {
            return (null, Sha256Digest.Of(Json.Span), error);
        }
    }
}
