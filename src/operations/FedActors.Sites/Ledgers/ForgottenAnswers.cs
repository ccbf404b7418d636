namespace FedActors.Sites.Ledgers;

/// <summary>
/// Keeps answers apart from those of which the node has lost its record. A forgotten answer can have had any rows, but it was
/// given before the secret was drawn. Rows that lack some secretly chosen people therefore differ from it by those people.
/// </summary>
/// <param name="later">The rows that have come after the loss. Holding them back would hide nothing.</param>
internal sealed class ForgottenAnswers(ulong secret, int cellMin, IReadOnlySet<ulong> later)
{
    /// <summary>Enough people remain in the difference even if the forgotten answer lacked a few of the chosen ones.</summary>
    private int PeopleHeldBack => (2 * cellMin) - 1;

    /// <summary>Returns the rows to hold back. Equal rows give the same result, so that a run can be repeated.</summary>
    public HashSet<ulong> Choose(ulong[] rows, RowOwners owners)
    {
        double Rank(ulong person) => SeededRandom.FirstDouble(secret ^ person, 0, 0, RandomPurpose.Selection);
        HashSet<ulong> people = [.. rows.Except(later).Select(owners.PersonOf).Distinct().OrderBy(Rank).Take(PeopleHeldBack)];
        return [.. rows.Where(row => people.Contains(owners.PersonOf(row)))];
    }
}
