namespace FedActors.Core.Training;

/// <summary>The validation losses that a round has disclosed: one for each site, or one for all of them.</summary>
/// <param name="Averaged">The losses of the model as it was sent.</param>
/// <param name="Own">The losses with each site's own statistics of batch normalisation, as far as they were reported.</param>
internal sealed record ValidationParts(ValidationSum[] Averaged, ValidationSum[] Own)
{
    /// <summary>Returns the own losses, and the others for sites that have reported none.</summary>
    public ValidationSum[] PreferOwn() => [.. Averaged.Select(part => FindOwn(part) ?? part)];

    /// <summary>Pools both losses over the same sites; null if no site has reported both.</summary>
    public StatisticsLosses? Compare()
    {
        static double Pool(ValidationSum[] parts) => parts.Sum(part => part.Total) / parts.Sum(part => part.Weight);
        return Averaged.Any(part => FindOwn(part) is not null) ? new(Pool(Averaged), Pool(PreferOwn())) : null;
    }

    private ValidationSum? FindOwn(ValidationSum part) => Array.Find(Own, own => own.Sites.SequenceEqual(part.Sites));
}
