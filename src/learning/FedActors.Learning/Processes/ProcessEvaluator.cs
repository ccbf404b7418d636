namespace FedActors.Learning.Processes;

internal sealed class ProcessEvaluator(TrainerProcesses processes, int centre, ExampleSet? examples, bool isTraining = false) : IEvaluator
{
    /// <summary>An empty placeholder with unscaled targets, used when the trainer loads its own examples.</summary>
    internal static readonly ExampleSet Plain = ExampleSet.Regression([], 1, [], 1);

    /// <inheritdoc cref="TrainerMessage.Evaluate.Rows"/>
    public IReadOnlyList<int>? Rows { get; init; }

    /// <inheritdoc cref="TrainerMessage.Evaluate.WantsOnlyLoss"/>
    public bool WantsOnlyLoss { get; init; }

    /// <remarks>If the process fails, the result has an error message and no loss, so that the run can continue.</remarks>
    public Evaluation Evaluate(ReadOnlyMemory<float> model) => Pooled(model, wantsAnswers: false).Measured;

    public ScoreCounts? Score(ReadOnlyMemory<float> model) => EvaluateAndScore(model).Scores;

    public (Evaluation Measured, ScoreCounts? Scores) EvaluateAndScore(ReadOnlyMemory<float> model) => Pooled(model, wantsAnswers: true);

    /// <summary>Returns the model with the statistics of batch normalisation of these examples; null if there are none.</summary>
    public float[]? MeasureStatistics(float[] model)
    {
        if (!processes.Ready.MeasuresStatistics)
        {
            return null;
        }

        try
        {
            (_, float[] statistics) = Send(centre, model, question => question with
            {
                Site = processes.NameOf(centre), WantsAnswers = true, WantsStatistics = true,
            });
            return RunningStatistics.Replace(processes.Shape, model, statistics);
        }
        catch (TrainerException error)
        {
            processes.WarnOfValidation(processes.Tell("The site's statistics of batch normalisation are not measured", error));
            return null;
        }
    }

    /// <summary>Returns the inputs of a layer for these examples; null if the trainer cannot measure them.</summary>
    /// <param name="layer">The name of the layer's weights.</param>
    public float[]? MeasureInputs(float[] model, string layer)
    {
        if (!processes.Ready.MeasuresInputs)
        {
            return null;
        }

        try
        {
            return Send(centre, model, question => question with
            {
                Site = processes.NameOf(centre), WantsAnswers = true, WantsInputsOf = layer,
            }).Answers;
        }
        catch (TrainerException error)
        {
            processes.WarnOfValidation(processes.Tell("The site adds no sums for the last layer", error));
            return null;
        }
    }

    /// <summary>Whether the trainer can pass these examples through the network without training.</summary>
    public bool CanPassForward(ReadOnlyMemory<float> model)
    {
        try
        {
            Send(centre, model, question => question with { WantsOnlyLoss = true, Site = processes.NameOf(centre) });
            return true;
        }
        catch (TrainerException)
        {
            return false;
        }
    }

    /// <summary>Evaluates the received model on the training examples, for a task that must report that model's loss.</summary>
    /// <exception cref="TrainerException">The trainer reports no loss.</exception>
    internal static Evaluation Measure(TrainerLease lease, int centre, bool isTraining, ExampleSet? examples, ReadOnlySpan<float> model)
    {
        const string NoLoss = "the run needs the loss of the received model (for training.evaluate-first, or for the run's "
            + "strategy). Return \"loss\" from evaluate";
        TrainerMessage.Evaluate question = lease.CreateQuestion(centre) with { IsTraining = isTraining };
        TrainerMessage.Evaluated found = lease.Process.Evaluate(question, model).Result;
        return found is { IsCustom: true, Loss: null } ? throw new TrainerException(NoLoss, isOver: false, NoLoss) : EvaluationOf(found, examples);
    }

    private static Evaluation EvaluationOf(TrainerMessage.Evaluated found, ExampleSet? examples)
    {
        var measured = new Evaluation(Math.Max(1, found.Examples), found.Loss ?? double.NaN, found.Accuracy)
        {
            IsCountAssumed = found.IsCountAssumed,
        };
        measured = found.IsCustom ? measured : Evaluations.InUnitsOf(examples ?? Plain, measured);
        if (found.Metrics is null)
        {
            return found.Loss is not null ? measured
                : measured with { Metrics = [], Problem = "The loss is not a finite number: the model has diverged. Lower the learning rate." };
        }

        (IReadOnlyList<NamedMetric>? metrics, string? problem) = ScriptMetrics.Admit(found.Metrics, found.Problem);
        return measured with { Metrics = [.. (metrics ?? []).Select(InUnits)], Problem = problem };

        NamedMetric InUnits(NamedMetric metric) => metric is { Name: "loss", Kind: MetricKind.Mean } && found.Loss is { } loss && loss != measured.Loss
            ? metric with { Total = measured.Loss * metric.Count } : metric;
    }

    /// <summary>
    /// Evaluates the model. If the site index is -1 (all sites), evaluates at each site that has its own test data and pools
    /// the results.
    /// </summary>
    private (Evaluation Measured, ScoreCounts? Scores) Pooled(ReadOnlyMemory<float> model, bool wantsAnswers)
    {
        if (centre >= 0 || isTraining || examples is not null || !processes.Ready.TestsPerSite)
        {
            return Ask(centre, model, wantsAnswers);
        }

        List<Evaluation> sites = [];
        ScoreCounts? sum = null;
        bool isCounted = true;
        for (int site = 0; site < processes.Centres; site++)
        {
            (Evaluation measured, ScoreCounts? scores) = Ask(site, model, wantsAnswers);
            if (measured is { Metrics: [], Problem: null })
            {
                continue;
            }

            sites.Add(measured);
            isCounted &= scores is not null && (sum is null || (sum.Classes, sum.Outputs) == (scores.Classes, scores.Outputs));
            if (isCounted)
            {
                sum?.Include(scores!);
                sum ??= scores;
            }
        }

        IReadOnlyList<NamedMetric> metrics = NamedMetrics.Pool(sites.Select(site => site.Metrics), out string? problem) ?? [];
        long rows = sites.Where(site => site.Metrics is not []).Sum(site => site.Examples);
        double? accuracy = metrics.ValueOf("accuracy") is >= 0 and <= 1 and var share ? share : null;
        return (new Evaluation(Math.Max(1, rows), metrics.ValueOf("loss") ?? double.NaN, accuracy)
        {
            Metrics = metrics,
            IsCountAssumed = sites.Exists(site => site.IsCountAssumed),
            Problem = NamedMetrics.Join([.. sites.Select(site => site.Problem), problem, NamedMetrics.Partial(sites.Select(site => site.Metrics))]),
        }, isCounted ? sum : null);
    }

    private (Evaluation Measured, ScoreCounts? Scores) Ask(int site, ReadOnlyMemory<float> model, bool wantsAnswers)
    {
        Evaluation measured;
        ScoreCounts? scores = null;
        try
        {
            (TrainerMessage.Evaluated found, float[] answers) = Send(site, model, question => question with
            {
                WantsOnlyLoss = WantsOnlyLoss, WantsAnswers = wantsAnswers, Site = processes.NameOf(Math.Max(0, site)),
            });
            measured = EvaluationOf(found, examples);
            scores = processes.IsCarried && !FitsData(found, answers.Length) ? null : CountsOf(found, answers, examples ?? Plain);
        }
        catch (TrainerException error)
        {
            processes.Failed(error);
            string why = processes.IsCarried ? error.Kind.Describe() : error.Message.TrimEnd('.');
            measured = new Evaluation(Math.Max(1, examples?.Count ?? 1), double.NaN, null)
            {
                Metrics = [], Problem = $"A model could not be evaluated: {why}.",
            };
        }

        if (Rows is not null && measured is { MeasuredLoss: null, Problem: { } problem })
        {
            processes.WarnOfValidation($"The validation rows give no loss. {problem}");
            return (measured, scores);
        }

        processes.WarnOnce(measured.Problem);
        return (measured, scores);
    }

    /// <summary>Asks a trainer about these examples, in smaller batches after a lack of memory.</summary>
    /// <exception cref="TrainerException">The trainer fails.</exception>
    private (TrainerMessage.Evaluated Result, float[] Answers) Send(
        int site, ReadOnlyMemory<float> model, Func<TrainerMessage.Evaluate, TrainerMessage.Evaluate> complete)
    {
        using BatchLimits.Request request = processes.Limits.Begin(site, processes.Scoring.CountRows(site));
        while (true)
        {
            using TrainerLease lease = processes.Take(examples, CancellationToken.None, site);
            try
            {
                TrainerMessage.Evaluate question = lease.CreateQuestion(site) with { IsTraining = isTraining, Rows = Rows };
                (TrainerMessage.Evaluated, float[]) answer = lease.Process.Evaluate(complete(question), model.Span);
                request.Succeed(hasTrained: false);
                return answer;
            }
            catch (TrainerException error) when (!processes.Ready.CountsLater && request.TryAgainAfter(error))
            {
                // The next lease has a new process if this one has ended.
            }
        }
    }

    /// <summary>The counts are far larger than one row's predictions, so brought code must not choose their size.</summary>
    private bool FitsData(TrainerMessage.Evaluated found, int values)
    {
        long outputs = found.Classes == 0 ? values / Math.Max(1, found.Examples) / 2 : 0;
        return examples is null ? outputs <= ScoreCounts.ClassesMax
            : examples.IsClassification ? found.Classes == examples.ClassCount : outputs == examples.TargetCount;
    }

    /// <summary>
    /// Returns the score counts for the trainer's predictions, or null if the predictions are not valid probabilities or
    /// values. In that case only the loss and accuracy are available.
    /// </summary>
    private static ScoreCounts? CountsOf(TrainerMessage.Evaluated found, float[] answers, ExampleSet examples)
    {
        int classes = found.Classes;
        bool isOfClasses = classes is >= 2 and <= ScoreCounts.ClassesMax;
        long width = found.Examples == 0 ? 0 : answers.Length / found.Examples;
        if (width == 0 || width * found.Examples != answers.Length || !System.Numerics.Tensors.TensorPrimitives.IsFiniteAll<float>(answers) || (isOfClasses ? width != classes + 1 : classes != 0 || width % 2 != 0))
        {
            return null;
        }

        ScoreCounts counts = isOfClasses ? ScoreCounts.ForClasses(classes) : ScoreCounts.ForValues((int)width / 2);
        var probabilities = new double[classes];
        for (int row = 0; row < found.Examples; row++)
        {
            Span<float> line = answers.AsSpan((int)(row * width), (int)width);
            if (!isOfClasses)
            {
                for (int i = 0; i < line.Length; i++)
                {
                    line[i] = (float)((line[i] * examples.TargetDeviation) + examples.TargetMean);
                }

                counts.Add(line[..(line.Length / 2)], line[(line.Length / 2)..]);
                continue;
            }

            for (int i = 0; i < classes; i++)
            {
                probabilities[i] = Math.Clamp(line[i + 1], 0, 1);
            }

            counts.Add(Math.Clamp((int)line[0], 0, classes - 1), probabilities);
        }

        return counts;
    }
}
