namespace FedActors.Learning.Kernels;

/// <summary>
/// Computes the two matrix products of a dense layer, Y = X W + bias and W += X' D, where D is the gradient of the outputs. The
/// weights are a working copy in a packed layout.
/// </summary>
internal static unsafe class LayerKernel
{
    /// <summary>Computes Y[b] = bias + X[b] W, as float32[rows x PaddedOutputs] with the given row strides.</summary>
    public static void Forward(in PanelLayout layout, float* weights, float* x, nint xStride, int rows, float* y, nint yStride)
    {
        for (int panel = 0; panel < layout.Panels; panel++)
        {
            int width = layout.Width(panel);
            float* panelWeights = weights + layout.Offset(panel);
            var product = new TileProduct
            {
                A = x,
                ARowStride = xStride,
                AStep = 1,
                B = panelWeights,
                BStride = width,
                Depth = layout.Inputs,
                Start = panelWeights + ((nint)layout.Inputs * width),
                StartStride = 0,
                StartScale = 1,
                C = y + layout.FirstOutput(panel),
                CStride = yStride,
            };
            MatrixProduct.Run(product, rows, width / PanelLayout.Lane);
        }
    }

    /// <summary>
    /// Computes W = scale * W + X' D and bias = scale * bias + the sum of D's rows. If the output gradient D is scaled by the
    /// negative learning rate, this is a complete SGD step, and the weight gradient is never stored.
    /// </summary>
    public static void AddWeightGradient(
        in PanelLayout layout, float* weights, float scale, float* x, nint xStride, int rows, float* d, nint dStride)
    {
        float one = 1;
        for (int panel = 0; panel < layout.Panels; panel++)
        {
            int width = layout.Width(panel);
            float* panelWeights = weights + layout.Offset(panel);
            var product = new TileProduct
            {
                A = x,
                ARowStride = 1,
                AStep = xStride,
                B = d + layout.FirstOutput(panel),
                BStride = dStride,
                Depth = rows,
                Start = panelWeights,
                StartStride = width,
                StartScale = scale,
                C = panelWeights,
                CStride = width,
            };
            MatrixProduct.Run(product, layout.Inputs, width / PanelLayout.Lane);

            // Treat the bias as a row of weights whose input is always 1.
            product.A = &one;
            product.ARowStride = 0;
            product.AStep = 0;
            product.Start = product.C = panelWeights + ((nint)layout.Inputs * width);
            MatrixProduct.Run(product, 1, width / PanelLayout.Lane);
        }
    }

    /// <summary>
    /// Copies weight[out, in] and bias[out] from PyTorch's layout into the packed working copy, and sets the padding to zero.
    /// </summary>
    public static void Pack(in PanelLayout layout, float* weight, float* bias, float* packed)
    {
        for (int panel = 0; panel < layout.Panels; panel++)
        {
            int width = layout.Width(panel), first = layout.FirstOutput(panel), count = Math.Min(width, layout.Outputs - first);
            float* rows = packed + layout.Offset(panel);
            if (count < width)
            {
                new Span<float>(rows, (layout.Inputs + 1) * width).Clear();
            }

            Transposition.Run(weight + ((nint)first * layout.Inputs), layout.Inputs, count, layout.Inputs, rows, width);
            new ReadOnlySpan<float>(bias + first, count).CopyTo(new Span<float>(rows + ((nint)layout.Inputs * width), count));
        }
    }

    /// <summary>Copies the packed working copy of the weights back into weight[out, in] and bias[out].</summary>
    public static void Unpack(in PanelLayout layout, float* packed, float* weight, float* bias)
    {
        for (int panel = 0; panel < layout.Panels; panel++)
        {
            int width = layout.Width(panel), first = layout.FirstOutput(panel), count = Math.Min(width, layout.Outputs - first);
            float* rows = packed + layout.Offset(panel);
            Transposition.Run(rows, width, layout.Inputs, count, weight + ((nint)first * layout.Inputs), layout.Inputs);
            new ReadOnlySpan<float>(rows + ((nint)layout.Inputs * width), count).CopyTo(new Span<float>(bias + first, count));
        }
    }

    /// <summary>
    /// Overwrites <paramref name="tile"/> with a range of rows of the weight gradient X' D for one panel of output columns. The
    /// bias row is the sum of D's rows.
    /// </summary>
    public static void WeightGradientTile(
        in PanelLayout layout, int panel, int firstRow, int tileRows, float* x, nint xStride, int rows, float* d, nint dStride, float* tile)
    {
        float one = 1;
        float* zeros = stackalloc float[PanelLayout.PanelLanesMax * PanelLayout.Lane];
        int width = layout.Width(panel), inputs = Math.Min(tileRows, layout.Inputs - firstRow);
        var product = new TileProduct
        {
            A = x + firstRow,
            ARowStride = 1,
            AStep = xStride,
            B = d + layout.FirstOutput(panel),
            BStride = dStride,
            Depth = rows,
            Start = zeros,
            StartStride = 0,
            StartScale = 1,
            C = tile,
            CStride = width,
        };
        MatrixProduct.Run(product, inputs, width / PanelLayout.Lane);
        if (inputs < tileRows)
        {
            product.A = &one;
            product.ARowStride = product.AStep = 0;
            product.C = tile + ((nint)inputs * width);
            MatrixProduct.Run(product, 1, width / PanelLayout.Lane);
        }
    }

    /// <summary>
    /// Zeros the padding columns after the last output. Only the last panel of output columns can have padding.
    /// </summary>
    public static void ClearPadding(in PanelLayout layout, float* packed)
    {
        int panel = layout.Panels - 1;
        ClearPadding(layout, panel, packed + layout.Offset(panel), layout.Inputs + 1);
    }

    public static void ClearPadding(in PanelLayout layout, int panel, float* rows, int count)
    {
        int width = layout.Width(panel), used = Math.Min(width, layout.Outputs - layout.FirstOutput(panel));
        for (int row = 0; row < count && used < width; row++, rows += width)
        {
            new Span<float>(rows + used, width - used).Clear();
        }
    }
}
