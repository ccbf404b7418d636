namespace FedActors.Core.Findings;

// Findings on runs with person-privacy. They are raised from paid answers, or from the sites' terms.
[JsonDerivedType(typeof(LabelClamped), "label-clamped")]
[JsonDerivedType(typeof(EarlierRecipe), "earlier-recipe")]
[JsonDerivedType(typeof(AnswersReused), "answers-reused")]
internal partial record Finding
{
    /// <summary>A numeric label has values far beyond its bounds, or the noise can hide such values.</summary>
    /// <param name="Share">The noisy share of the people whose label was clamped.</param>
    /// <param name="ShareMax">The upper end of its 95 % interval.</param>
    public sealed record LabelClamped(string Label, double Lower, double Upper, double Share, double ShareMax) : Note
    {
        public override string Describe() =>
            $"the {DescribeShare()} Even a few values far beyond that range make predicted totals wrong, "
            + "and the error on new rows far larger than on clamped labels. If you know a wider range, declare it in "
            + "person-privacy.bounds.";

        /// <summary>Returns a sentence without its article.</summary>
        public string DescribeShare() =>
            $"label \"{Label}\" was clamped to the range from {Format(Lower)} to {Format(Upper)}, which changed about "
            + $"{Figures.Percent(Share)} of its values (at most {Figures.Percent(ShareMax)}).";

        private static string Format(double bound) => Math.Abs(bound) < 1000 ? $"{bound:G4}" : $"{bound:0}";
    }

    /// <summary>Sites have repeated their stored answers to the same question, whatever their rows are now.</summary>
    public sealed record AnswersReused(DateOnly Day, bool TrainsModel) : Note
    {
        public override string Describe()
        {
            string fix = TrainsModel
                ? "`fedactors retrain RUN` pays for a model of today's rows."
                : "Another random seed pays for a result on today's rows.";
            return $"the run reused the sites' stored answers of {Day:yyyy-MM-dd}, so it cost nothing, but it ignores all rows "
                + $"that have changed since. {fix}";
        }
    }

    /// <summary>The run repeats the answers that its sites have paid for under an earlier release.</summary>
    /// <param name="Sites">Empty, except in a stored result of a run with older nodes.</param>
    public sealed record EarlierRecipe(IReadOnlyList<string> Sites) : Note
    {
        public override string Describe()
        {
            string cause = Sites is []
                ? "It repeats stored answers; another random seed pays for new ones."
                : $"Upgrade the nodes of {string.Join(", ", Sites)}, and start it with another random seed.";
            return "the run used the private method of an earlier release, which can miss a rare outcome or a second peak, and "
                + $"understate its error. {cause}";
        }
    }
}
