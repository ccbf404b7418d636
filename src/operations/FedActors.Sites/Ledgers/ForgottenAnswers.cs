using System.Numerics;

namespace FedActors.Sites.Ledgers;

/// <summary>
/// Keeps answers apart from those of which the node has lost its record. A forgotten answer can have had any rows, but it was
/// given before the secret was drawn. Rows that lack some secretly chosen people are therefore close to it only by chance.
/// </summary>
/// <param name="later">The rows that have come after the loss. A set of only such rows needs no protection.</param>
internal sealed class ForgottenAnswers(ulong secret, int cellMin, IReadOnlySet<ulong> later)
{
    public const string TooFewRows = "has lost its record of earlier runs, and has too few rows to keep this run apart from "
        + "those. Add rows, or use a project with close-questions = record";

    /// <summary>At most one of this many choices leaves rows that are close to a forgotten answer's.</summary>
    private const int Odds = 1_000_000;

    /// <summary>Returns the rows to hold back. Equal rows give the same result, so that a run can be repeated.</summary>
    public HashSet<ulong> Choose(ulong[] rows, RowOwners owners)
    {
        if (rows.All(later.Contains))
        {
            return [];
        }

        double Rank(ulong person) => SeededRandom.FirstDouble(secret ^ person, 0, 0, RandomPurpose.Selection);
        ulong[] people = [.. rows.Select(owners.PersonOf).Distinct()];
        HashSet<ulong> chosen = [.. people.OrderBy(Rank).Take(CountToHoldBack(people.Length))];
        return [.. rows.Where(row => chosen.Contains(owners.PersonOf(row)))];
    }

    /// <summary>
    /// Returns the fewest people whose possible choices outnumber, by the odds, the sets that are close to any one set. If no
    /// number has that many choices, all people are held back.
    /// </summary>
    private int CountToHoldBack(int people)
    {
        (BigInteger choices, BigInteger close) = (1, 0);
        for (int count = 0; count <= people / 2; count++)
        {
            if (count < cellMin)
            {
                close += choices;
            }
            else if (choices >= close * Odds)
            {
                return count;
            }

            choices = choices * (people - count) / (count + 1);
        }

        return people;
    }
}
